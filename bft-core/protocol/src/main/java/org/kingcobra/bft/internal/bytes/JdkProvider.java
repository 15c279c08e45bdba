package org.kingcobra.bft.internal.bytes;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;

/**
 * Finds the JDK's own implementation of an algorithm. Without a provider's name Java takes the first one that the application has
 * registered: another speed, other key objects, and other formats of files.
 */
public final class JdkProvider {
    private JdkProvider() {}

    /**
     * The provider of this name, such as {@code SUN}; another one only where this Java runtime lacks it.
     *
     * @throws NoSuchAlgorithmException if no provider has the algorithm
     */
    public static Provider of(String name, String service, String algorithm) throws NoSuchAlgorithmException {
        Provider own = Security.getProvider(name);
        if (own != null && own.getService(service, algorithm) != null) {
            return own;
        }
        Provider[] others = Security.getProviders(service + "." + algorithm);
        if (others == null) {
            throw new NoSuchAlgorithmException("this Java runtime does not provide " + service + " " + algorithm);
        }
        return others[0];
    }
}

package org.kingcobra.structure;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** Reads the Maven build files of this checkout. */
public final class Poms {
    public static final Path ROOT = Path.of("../..");

    private Poms() {}

    /** The texts of the elements at a path such as {@code modules/module}, in the POM of a folder. A leading slash means any depth. */
    public static List<String> texts(Path folder, String path) throws XPathExpressionException {
        String anyNamespace = "/*/" + path.replaceAll("[^/]+", "*[local-name()='$0']");
        InputSource pom = new InputSource(folder.resolve("pom.xml").toUri().toString());
        NodeList nodes =
                (NodeList) XPathFactory.newInstance().newXPath().evaluate(anyNamespace, pom, XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> nodes.item(i).getTextContent().strip().replaceAll("\\s+", " "))
                .toList();
    }
}

package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.testing.ServiceHarness;

/** An index key and a map key together are a position. An index key alone is not. */
class IndexPagingTest {
    static final class People {
        final ServiceIndex<String, String, String> byCity;

        People(Definition service) {
            ServiceMap<String, String> cities = service.map("cities", String.class, String.class);
            byCity = cities.index("city", String.class, city -> city);
            int number = 0;
            // Some keys begin others, and the last index key is stored as a hash.
            for (String city : List.of("", "a", "a\0", "ab", "z".repeat(ServiceMap.KEY_BYTES_MAX + 1))) {
                for (String suffix : List.of("", "\0", "x")) {
                    cities.put((9 - number) + suffix, city);
                }
                number++;
            }
        }
    }

    private final ServiceIndex<String, String, String> byCity =
            ServiceHarness.with(Services.mount(People::new)).service(People.class).byCity;

    @Test
    void aPageContinuesAfterEachEntryInBothDirections() {
        List<Map.Entry<String, String>> all = byCity.values().toList();
        assertEquals(15, all.size());
        for (int i = 0; i < all.size(); i++) {
            String city = all.get(i).getValue();
            String name = all.get(i).getKey();
            assertEquals(
                    all.subList(i + 1, all.size()),
                    byCity.after(city, name).values().toList());
            assertEquals(
                    Lists.reverse(all.subList(0, i)),
                    byCity.before(city, name).reversed().values().toList());
        }
    }

    @Test
    void aPositionNeedsNoEntryAndCombinesWithBounds() {
        assertEquals(4, byCity.after("a", "8removed").before("ab").size());
        assertEquals(2, byCity.before("a", "8removed").greaterThan("").size());
    }

    @Test
    void aPageCannotContinueFromAnIndexKeyAlone() {
        assertThrows(IllegalStateException.class, () -> byCity.after("a"));
        assertThrows(IllegalStateException.class, () -> byCity.upTo("b").after("a"));
        assertThrows(IllegalStateException.class, byCity.reversed().before("a")::first);
        assertThrows(IllegalStateException.class, byCity.before("a").from("").reversed()::first);
    }
}

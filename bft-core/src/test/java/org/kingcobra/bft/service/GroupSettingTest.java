package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.testing.ServiceHarness;

class GroupSettingTest {
    private static final Map<String, String> INITIAL = Map.of("shop.max", "5", "shop.fee", "2");

    record Show() implements Query<Long> {}

    private static Mount shop(int version, Map<String, String> settings) {
        return Services.mount(
                "shop",
                service -> {
                    GroupSetting<Long> max = service.groupSetting("shop.max", "1", Long::parseLong);
                    service.groupSetting("shop.fee");
                    service.query(Show.class, show -> max.get());
                    if (version > 1) {
                        service.since(2).groupSetting("shop.fee", "0", Long::parseLong);
                        service.since(2).groupSetting("shop.later");
                    }
                    return max;
                },
                settings);
    }

    private static ServiceHarness group() {
        Mount shop = shop(1, INITIAL);
        ServiceHarness group = ServiceHarness.ofParties(List.of("a", "b", "c"), 2, shop);
        group.switchTo(shop.tag(), 1);
        return group;
    }

    private static Reply change(ServiceHarness group, String client, String name, String value) {
        return untyped(group.client(client))
                .execute(NamedRequest.TAG, new ChangeSetting(name, value).requestTo("shop"));
    }

    @Test
    void aValueChangesAtTheLastApprovalAndSurvivesARestore() {
        ServiceHarness group = group();
        new GroupAuthority(group.client("a")).permit(ServiceHarness.identity("clerk"));
        assertTrue(change(group, "clerk", "shop.max", "9").is(CoreStatus.NOT_THE_AUTHORITY));
        assertTrue(change(group, "a", "shop.max", "9").is(CoreStatus.APPROVAL_RECORDED));
        assertEquals(5, group.client("c").call(new Show()));
        GroupAuthority second = new GroupAuthority(group.client("b"));
        assertTrue(second.approve(second.proposals().get(0)).isDone());
        Client restored = group.restoredCopy().client("c");
        assertEquals(9, restored.call(new Show()));
        assertEquals(
                List.of(
                        new ChangeSetting.ActiveSetting("host", "storageWeights", "a:1,b:1,c:1"),
                        new ChangeSetting.ActiveSetting("idempotency", "requestIdBytes", "0"),
                        new ChangeSetting.ActiveSetting("idempotency", "requestIdSeconds", "86400"),
                        new ChangeSetting.ActiveSetting("shop", "shop.max", "9")),
                ChangeSetting.active(restored));
    }

    @Test
    void aWrongChangeOpensNoProposal() {
        ServiceHarness group = group();
        assertEquals(
                "the service rejects this value of shop.max: use a value like '5'",
                change(group, "a", "shop.max", "many").explanation());
        assertEquals(
                "the service has no such setting: choose one of shop.max",
                change(group, "a", "shop.mxa", "1").explanation());
        assertTrue(change(group, "a", "shop.fee", "1").explanation().startsWith("shop.fee is fixed"));
        assertTrue(
                change(group, "a", "shop.max", "0".repeat(1_025)).explanation().contains("too long"));
        assertEquals(List.of(), new GroupAuthority(group.client("a")).proposals());
    }

    @Test
    void aFixedSettingBecomesChangeableOnlyAtTheSwitch() {
        ServiceHarness old = group();
        Mount release = shop(2, INITIAL);
        ServiceHarness next = old.restoredCopy(release);
        for (String name : List.of("shop.max", "shop.fee", "shop.later")) {
            for (String party : List.of("a", "b")) {
                assertEquals(change(old, party, name, "7"), change(next, party, name, "7"));
            }
        }
        assertEquals(old.stateRoots().get("shop"), next.stateRoots().get("shop"));
        assertEquals(ChangeSetting.active(old.client("a")), ChangeSetting.active(next.client("a")));
        next.switchTo(release.tag(), 2);
        change(next, "a", "shop.fee", "3");
        assertTrue(next.govern(new ChangeSetting("shop.fee", "3").requestTo("shop"))
                .isDone());
    }

    @Test
    void aWrongOrUnreadSettingAndAMissingServiceAreNamed() {
        assertRefused("shop.max cannot be 'x'", () -> shop(1, Map.of("shop.max", "x")));
        assertRefused("setting shop.fee, shop.max:", () -> Services.check(List.of(shop(1, Map.of())), INITIAL));
        assertRefused(
                "setting shop.mxa:",
                () -> Replicas.embedded(1, shop(1, Map.of("shop.mxa", "5", "shop.fee", "1")))
                        .close());
        Mount till = Services.mount("till", service -> {
            service.requires(Show.class);
            return service;
        });
        Services.check(List.of(till, shop(1, INITIAL)), INITIAL);
        assertRefused("till requires Show", () -> ServiceHarness.with(till));
    }

    private static void assertRefused(String reason, Executable action) {
        String message = assertThrows(IllegalArgumentException.class, action).toString();
        assertTrue(message.contains(reason), message);
    }
}

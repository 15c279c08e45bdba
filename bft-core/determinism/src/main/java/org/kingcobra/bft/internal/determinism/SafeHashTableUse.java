package org.kingcobra.bft.internal.determinism;

import java.util.regex.Pattern;

/**
 * The known safe uses of a hash table, and of a holder of hash tables. {@link HashOrderAnalysis} defines holders and
 * their depth. A pattern matches the position of the operand, a space, and the signature of the call. The first match
 * applies.
 */
enum SafeHashTableUse {
    /** The result does not depend on the order. */
    SAFE("""
        0 .*[.](size|isEmpty|isNotEmpty|clear|count|mappingCount|getClass|<init>|(any|all|none)Match)[(]
        . .*[.](contains(All|Key|Value|Entry|Row|Column)?|removeAll|retainAll|disjoint|frequency)[(]
        . java/(util/[^.]*|lang/Object)[.](equals|hash|hashCode|isNull|nonNull)[(]
        0 .*[.](add|addAll|put|putAll|putIfAbsent|replace|replaceAll|merge|compute\\w*|removeIf|set(Count|Property))[(]
        0 java/util/(\\w+[.](add|put)(First|Last)|Properties.load(FromXML)?)[(]
        1 java/util/(Properties|Hashtable).putAll[(]
        [12] java/sql/\\w+[.](connect|getConnection|getPropertyInfo|setClientInfo)[(]
        0 (java/util|com/google/common)/.*[.](get|getOrDefault|getProperty|remove)[(]L
        0 java/util/stream/(.*[.]sorted|(Int|Long)Stream.(sum|min|max|average|summaryStatistics))[(][)]
        0 java/util/Collections.(min|max)[(]Ljava/util/Collection;[)]
        . java/util/((Tree|Enum|Hash|concurrent/Concurrent\\w+)(Map|Set).<init>|(EnumSet|Set|Map).copyOf)
        0 com/google/common/collect/(ImmutableSorted\\w+.copyOf|ImmutableList.sortedCopyOf)(?!.*Comparator)
        0 com/google/common/collect/(Sets|Maps).(newTree|newHash|newEnum|immutableEnum)
        0 kotlin/.*Kt.(sorted(Descending)?|toSorted(Set|Map)|toHashSet|(min|max)Or\\w+|any|none)[(][^;]*;[)]
        . kotlin/(collections/(MapsKt.getValue|CollectionsKt.sumOf(Int|Long))|jvm/internal/Intrinsics.areEqual)
        """, """
        0 .*[.](size|isEmpty|isPresent|clear|count|contains\\w*|<init>|keySet|sequencedKeySet|getKey|hasNext|add(All|First|Last)?|putAll)[(]
        . (java/.*[.](equals|hash|hashCode)|kotlin/jvm/internal/Intrinsics.areEqual)[(]
        """),
    /** The result has the same order and depth. */
    VIEW("""
        0 .*[.](keySet|values|entrySet|entries|elementSet|stringPropertyNames|stream|clone)[(]
        0 java/util/\\w+[.](reversed|sequenced(KeySet|Values|EntrySet))[(]
        . java/util/stream/.*[.](map(To\\w+)?|flatMap\\w*|filter|boxed|asLongStream|distinct|concat)[(]
        . java/util/(Collections.(unmodifiable|synchronized|new(Sequenced)?SetFromMap)|Objects.requireNonNull)
        1 java/util/((LinkedHash(Map|Set)|Properties).<init>|Optional.orElse[(])
        2 .*[.]getOrDefault[(]
        0 com/google/common/(base/Preconditions.checkNotNull|collect/Immutable(Set|Map).copyOf)
        . com/google/common/collect/(Sets.(union|difference|symmetricDifference|intersection)|(Sets|Maps).filter)
        . kotlin/collections/((Sets|Maps)Kt.(plus|minus)|\\w+.(to(Mutable)?(Set|Map)|union|intersect|subtract))[(]
        0 kotlin/jvm/internal/TypeIntrinsics.asMutable
        """, """
        0 .*[.](values|stream|iterator|copyOf|toList|findFirst)[(]
        0 java/util/\\w+[.](reversed|sequencedValues|(first|last|pollFirst|pollLast)Entry)[(]
        0 java/util/(Collections.(unmodifiable|synchronized)|Objects.requireNonNull)
        1 java/util/(\\w+(Map|List).<init>|(stream/Stream|Optional).map[(])
        2 .*[.]getOrDefault[(]
        . java/util/stream/Collectors.(toCollection|mapping|filtering)[(]
        1 java/util/stream/Collectors.(collectingAndThen|flatMapping)[(]
        (1 java/util/stream/Collectors.groupingBy|3 java/util/stream/Collectors.to\\w*Map).*Supplier
        0 (kotlin/LazyKt.lazy|com/google/common/base/Suppliers.memoize)[(]
        0 kotlin/collections/MapsKt.mapOf[(]Lkotlin/Pair;
        """),
    /** The result holds the operand. */
    WRAP("""
        \\d+ (java/util/|com/google/common/collect/Immutable)(List|Optional).of
        \\d*[13579] ((java/util/|com/google/common/collect/Immutable)Map.(of|entry)|kotlin/TuplesKt.to)[(]
        """, """
        0 .*[.](entrySet|sequencedEntrySet)[(]
        \\d*[13579] java/util/Map.(of|entry)[(]
        [12] java/util/stream/Collectors.(groupingBy|partitioningBy|to\\w*Map)
        """),
    /** The result is something that the operand holds. */
    UNWRAP("(?!)", """
        0 .*[.](get|getOrDefault|getValue|next|remove|put|putIfAbsent|computeIfAbsent|orElse\\w*|apply|invoke)[(]
        0 java/util/\\w+[.](get|remove|put)(First|Last)[(]
        0 (java/util/Map.ofEntries|kotlin/collections/MapsKt.(map|mutableMap)Of)[(]
        1 java/util/(stream/\\w+.(collect|flatMap\\w*)|Optional.orElseGet)[(]
        """),
    /** The receiver now holds the operand. */
    STORE("""
        2 java/util/.*Map.put(IfAbsent|First|Last)?[(]
        1 java/util/\\w*List.add(First|Last)?[(]
        """, "2 java/util/.*Map.put(First|Last)?[(]"),
    /** The receiver now holds the result of the operand, which the call also returns. */
    STORE_RESULT("(?!)", "2 java/util/.*Map.computeIfAbsent[(]"),
    /** The call passes what the operand holds to a function, as the last argument. */
    APPLY("(?!)", "0 java/.*[.](forEach|map|mapTo\\w+|flatMap|ifPresent|(any|all|none)Match|collectingAndThen)[(]"),
    /** The receiver takes on the order, unless it is sorted. */
    ADD_ALL("1 java/util/.*(Set|Map).(addAll|putAll)[(]", "(?!)"),
    /** The result is a list or an array. That is safe if it is sorted before any other use. */
    COPY("""
        1 java/util/(Array|Linked)?List.(<init>|addAll)
        0 .*([.]to(Mutable)?List|[.]to(Int|Long)?Array|List.copyOf|/Lists.newArrayList)[(]
        """, "(?!)"),
    /** The call is safe if its last operand, a comparator, operator or collector, ignores the order. */
    REDUCE(
            "0 java/util/(stream/\\w+|Collections).(sorted|min|max|reduce|collect)[(](?![)]|.*/Bi(Function|Consumer))",
            "(?!)"),
    /** Any other use may reveal the order. */
    UNKNOWN("", "");

    private final Pattern ofTable;
    private final Pattern ofHolder;

    SafeHashTableUse(String ofTable, String ofHolder) {
        this.ofTable = MethodCode.anyOf(ofTable);
        this.ofHolder = MethodCode.anyOf(ofHolder);
    }

    static SafeHashTableUse of(String signature, int position, int depth) {
        String use = position + " " + signature;
        for (SafeHashTableUse each : values()) {
            if ((depth == 0 ? each.ofTable : each.ofHolder).matcher(use).lookingAt()) {
                return each;
            }
        }
        return UNKNOWN;
    }
}

namespace AkkaKv.Simulation.Clusters;

/// <summary>Regression seeds that must keep producing the same simulations when features are added.</summary>
internal static class PinnedSeeds
{
    /// <summary>
    /// Regression seeds whose simulations never use commands newer than Redis 7.0. Adding a seed here can change its simulation, so new failing seeds go into
    /// <see cref="Tests.ClusterTests"/>.
    /// </summary>
    public static IReadOnlyList<ulong> WithOlderCommands { get; } =
    [
        73, 363, 499, 531, 684, 1912, 100040, 100230, 100331, 100351, 100390, 100466, 100504, 100650, 300025, 300043, 300056, 300133, 400045, 500185,
        500214, 501035, 501184, 510036, 510538, 520131, 530044, 530066, 540188, 545218, 610591, 611113, 620182, 640313, 640495, 641148, 641411,
        650294, 652415, 652553, 652844, 652900, 661329, 690299, 690583, 691613, 720362, 720550, 720620, 721429, 721806, 740011,
        750170, 810212, 840985, 860214,
    ];

    /// <summary>Regression seeds whose simulations never include a backup or copy.</summary>
    public static IReadOnlyList<ulong> WithoutTools { get; } = [.. WithOlderCommands, 2000823];

    /// <summary>Regression seeds whose simulations never use zones.</summary>
    public static IReadOnlyList<ulong> WithoutZones { get; } = [.. WithoutTools, 3000054, 3000168, 3003003, 3010442, 3012896, 3013359, 3030013,
        3030245, 5000135];

    /// <summary>Regression seeds whose simulations never use JSON documents, filters or sketches.</summary>
    public static IReadOnlyList<ulong> WithoutModules { get; } =
        [.. WithoutZones, 6000242, 6000285, 8000352, 8000377, 9000615, 10000682, 10000691, 10000738, 10001299, 10001315, 12000293, 15];

    /// <summary>Regression seeds whose simulations never use search.</summary>
    public static IReadOnlyList<ulong> WithoutSearch { get; } = [.. WithoutModules, 15001998];

    /// <summary>Regression seeds whose simulations never have the clients whose transactions share keys.</summary>
    public static IReadOnlyList<ulong> WithoutSharedTransactions { get; } = [.. WithoutSearch, 16001056, 16002019, 16003202, 41000021, 55000075, 437867523537];

    /// <summary>Regression seeds whose simulations never change placement rules.</summary>
    public static IReadOnlyList<ulong> WithoutPlacementRules { get; } = [.. WithoutSharedTransactions, 59001009, 60000002, 60000060, 60000074];

    /// <summary>Regression seeds whose simulations are never of <c>akkakv start</c>.</summary>
    public static IReadOnlyList<ulong> WithoutMachines { get; } =
        [.. WithoutPlacementRules, 653450643729, 1093966299496, 67000005, 69000019, 69000034, 76000020];
}

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>The options of <c>endurance</c>.</summary>
/// <param name="Duration">How long the load goes on, with the warm-up.</param>
/// <param name="Seed">Determines the faults and the clients' operations.</param>
/// <param name="Members">The number of members.</param>
/// <param name="Network">The first three numbers of the members' addresses.</param>
/// <param name="Logs">The directory for the logs and the report.</param>
internal sealed record EnduranceOptions(TimeSpan Duration, int Seed, int Members, string Network, string Logs)
{
    /// <summary>The load before the first measurement: ten minutes, or two fifths of a short run.</summary>
    public TimeSpan WarmUp => TimeSpan.FromMinutes(Math.Min(10, 0.4 * Duration.TotalMinutes));

    /// <summary>The time for one fault and one history. The warm-up has each kind of fault once, so that their first costs do not count as growth.</summary>
    public TimeSpan Round => WarmUp / EnduranceFaults.Kinds;
}

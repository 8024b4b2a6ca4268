using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>The defaults that differ on a machine of <c>akkakv start</c>. They are not in its akkakv.conf, so that older directories get them too.</summary>
internal static class RosterDefaults
{
    private const string RosterAt = "akkakv.cluster.roster";
    private const string ParkTimeoutAt = "akkakv.router.park-timeout";

    /// <summary>Sentinels that have seen late replies wait up to ten seconds for a silent master. The rest is for the election and the promotion.</summary>
    public const int ParkTimeoutSeconds = 14;

    /// <summary>Replaces the defaults of reference.conf, but no configured value.</summary>
    public static void Fill(SettingsLayer effective)
    {
        if (SettingValueSyntax.TrySwitch(effective.Settings[RosterAt].Entry.Text, out bool hasRoster) && hasRoster
            && effective.Settings[ParkTimeoutAt].Source.Where is null)
        {
            effective.Set(ParkTimeoutAt, new SettingEntry($"{ParkTimeoutSeconds}s"), new SettingSource(RosterAt));
        }
    }
}

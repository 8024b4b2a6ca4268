using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>
/// The serving state that a master reports to a router, after its <see cref="MasterReportedSettings"/> in the reply to CLIENT ROUTED REPORT. Masters of earlier
/// releases omit it, in which case all flags are false.
/// </summary>
/// <param name="RefusesAll">The master serves neither reads nor writes.</param>
/// <param name="TakesWrites">Whether the master accepts writes: it has its lease and reaches a majority of its quorum, where these are required.</param>
/// <param name="IsOpen">Clients may send every command without a login.</param>
/// <param name="WantsRegister">The router should renew its <see cref="Results.ShardRegistration"/>.</param>
internal readonly record struct MasterServingState(bool RefusesAll, bool TakesWrites, bool IsOpen, bool WantsRegister = false)
{
    private const int SettingsCount = 10;

    /// <summary>Reads the reply to CLIENT ROUTED REPORT.</summary>
    public static MasterServingState Read(RespValue reply) =>
        reply.Items.Skip(SettingsCount).Select(item => item.Integer != 0).ToArray() is [var refusesAll, var takesWrites, var isOpen, .. var later]
            ? new(refusesAll, takesWrites, isOpen, WantsRegister: later is [true, ..])
            : default;
}

using AkkaKv.Protocol;

namespace AkkaKv.Routing.Masters;

/// <summary>
/// A master's report about itself, which follows its <see cref="MasterSettings"/> in the reply. Earlier releases send none, which reads as all false.
/// </summary>
/// <param name="RefusesAll">The master serves neither reads nor writes.</param>
/// <param name="TakesWrites">The master has its lease and its majority, if it needs them.</param>
/// <param name="IsOpen">Clients may send every command without a login.</param>
internal readonly record struct MasterServingState(bool RefusesAll, bool TakesWrites, bool IsOpen)
{
    private const int SettingsCount = 10;

    /// <summary>Reads the reply to CLIENT ROUTED REPORT.</summary>
    public static MasterServingState Read(RespValue reply) =>
        reply.Items.Skip(SettingsCount).Select(item => item.Integer != 0).ToArray() is [var refusesAll, var takesWrites, var isOpen, ..]
            ? new(refusesAll, takesWrites, isOpen)
            : default;
}

using AkkaKv.Protocol;

namespace AkkaKv.Routing.Masters;

/// <summary>What a master says about itself behind its <see cref="MasterSettings"/>. Earlier releases say nothing, which reads as all false.</summary>
/// <param name="RefusesAll">It serves neither reads nor writes.</param>
/// <param name="TakesWrites">It has its lease and its majority, if it needs them.</param>
/// <param name="IsOpen">Clients may send every command without a login.</param>
internal readonly record struct MasterCondition(bool RefusesAll, bool TakesWrites, bool IsOpen)
{
    private const int SettingsCount = 10;

    /// <summary>Reads the reply to CLIENT ROUTED REPORT.</summary>
    public static MasterCondition Read(RespValue reply) =>
        reply.Items.Skip(SettingsCount).Select(item => item.Integer != 0).ToArray() is [var refusesAll, var takesWrites, var isOpen, ..] ? new(refusesAll, takesWrites, isOpen) : default;
}

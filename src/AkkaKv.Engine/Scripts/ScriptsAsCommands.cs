using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>Replicates scripts where there is no feature level: by SCRIPT commands, which no file keeps, and which are repeated for each new replica.</summary>
internal static class ScriptsAsCommands
{
    /// <summary>Precedes the SHA-1 of a script that the replica may evict, after <c>REPLCONF capa</c>.</summary>
    private static ReadOnlySpan<byte> EvictableMark => "eval-script "u8;

    public static void Send(CommandEffects effects, CachedScript script)
    {
        Send(effects, "SCRIPT"u8.ToArray(), "LOAD"u8.ToArray(), script.Source);
        if (script.Use is not null)
        {
            Send(effects, "REPLCONF"u8.ToArray(), "capa"u8.ToArray(), [.. EvictableMark, .. script.Digits]);
        }
    }

    public static void SendFlush(CommandEffects effects) => Send(effects, "SCRIPT"u8.ToArray(), "FLUSH"u8.ToArray());

    /// <summary>Handles the master's <see cref="EvictableMark"/>. Returns false for any other REPLCONF.</summary>
    public static bool TryTakeMark(ScriptCache cache, ClientSession session, in RequestArguments request)
    {
        if (session.Kind != SessionKind.Master || request.Count != 3 || !request[2].StartsWith(EvictableMark))
        {
            return false;
        }

        if (cache.Find(request[2][EvictableMark.Length..]) is { } script)
        {
            cache.MakeEvictable(script);
        }

        return true;
    }

    private static void Send(CommandEffects effects, params byte[][] request) => effects.SendToReplicas(new OwnedRequestArguments(request).View);
}

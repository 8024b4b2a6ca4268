using AkkaKv.Definitions.Table;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>A run of a script on copies of keys, as the script's calls see it.</summary>
internal interface ITentativeRun
{
    KeyCopies Copies { get; }

    /// <summary>Whether one of the shards is out of memory.</summary>
    bool LacksMemory { get; }

    bool IsDiscarded { get; }

    /// <summary>Whether the script must end at once.</summary>
    bool MustStop { get; }

    /// <summary>Prepares the copies for a call. Returns its reply if the call must not run.</summary>
    byte[]? Intercept(CommandRow row, in RequestArguments request, int database);

    /// <inheritdoc cref="ScriptAttempt.Refuse"/>
    void Refuse(string error);
}

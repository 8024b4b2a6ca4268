using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>A run of a script in a round, as the script's calls see it.</summary>
internal interface ITentativeRun
{
    KeyCopies Copies { get; }

    /// <summary>Whether one of the shards is out of memory.</summary>
    bool LacksMemory { get; }

    bool IsDiscarded { get; }

    /// <summary>Whether the script must end at once.</summary>
    bool MustStop { get; }

    /// <summary>The seed of <c>math.random</c> for the request's next script, which is the same in each run.</summary>
    uint NextSeed();

    /// <summary>The next value of <c>os.clock</c>, which is the same in each run.</summary>
    double ReadLuaClock(double nowSeconds);

    /// <summary>Returns a call's reply, or null if the call must run here, on this shard's keys and on <see cref="Copies"/>.</summary>
    byte[]? Intercept(ClientSession session, CommandRow row, in RequestArguments request, int database);

    /// <inheritdoc cref="ScriptAttempt.Refuse"/>
    void Refuse(string error);
}

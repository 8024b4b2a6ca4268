using AkkaKv.Protocol;

namespace AkkaKv.Scripting.Runtime;

/// <summary>The services that the server provides to a running script. They are called on the script's thread.</summary>
public interface IScriptHost
{
    /// <summary>The value of Lua's <c>os.clock</c>: seconds on a monotonic clock. It is 0 unless the implementation provides a clock.</summary>
    double ClockSeconds => 0;

    /// <summary>Whether numbers reach commands in their shortest form, as since Redis 7.2, instead of with 17 digits.</summary>
    bool ShortestDoubles => false;

    /// <summary>Read after each <see cref="Call"/>: a reason to abort the script, which it cannot catch; null to continue.</summary>
    string? StopReason => null;

    /// <summary>
    /// Runs a command for a script, and returns its reply in RESP; a refused command gives an error reply. The reply is valid until the next call, and
    /// <paramref name="request"/> is not kept.
    /// </summary>
    ReadOnlySpan<byte> Call(in RequestArguments request);

    /// <summary>Writes to the server's log; level 0 is debug, 3 a warning.</summary>
    void Log(int level, ReadOnlySpan<byte> message);

    /// <summary>Sets the RESP version, 2 or 3, of the replies that the script gets from now on.</summary>
    void SetRespVersion(int version);

    /// <summary>Whether the effects of commands are propagated from now on: bit 0 to the append-only file, bit 1 to replicas.</summary>
    void SetReplication(int flags);

    /// <summary>Whether the script's user may run the requested command; null if there is no such command.</summary>
    bool? MayRun(in RequestArguments request);

    /// <summary>Called regularly while a script runs. Returns a reason to abort it, or null to continue.</summary>
    string? Tick();
}

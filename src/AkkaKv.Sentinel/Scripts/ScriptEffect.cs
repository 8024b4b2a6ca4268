using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Scripts;

/// <summary>Something that the host of a <see cref="ScriptQueue"/> must do.</summary>
public abstract record ScriptEffect;

/// <summary>
/// Start the script with its arguments and the sentinel's own environment. Answer with <see cref="ScriptQueue.Started"/> and later
/// <see cref="ScriptQueue.Ended"/>, or with <see cref="ScriptQueue.Failed"/>.
/// </summary>
public sealed record StartScript(ScriptJob Job) : ScriptEffect;

/// <summary>End the script's process at once (SIGKILL); its end is reported like any other.</summary>
public sealed record KillScript(ScriptJob Job) : ScriptEffect;

/// <summary>Asks the host to log and publish an event about a sentinel's notification or reconfiguration script.</summary>
public sealed record PublishScriptEvent(SentinelEventSeverity Level, string Channel, string Message) : ScriptEffect;

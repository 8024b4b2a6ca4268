using AkkaKv.Commands;

namespace AkkaKv.Node.Saving;

/// <summary>The services shared by the classes that save and load one node's data.</summary>
/// <param name="Host">The data node.</param>
/// <param name="Machine">Its machine.</param>
/// <param name="Keyspace">Runs work on the keyspace's turn.</param>
/// <param name="Log">Its log.</param>
internal sealed record SavingContext(ISavingHost Host, Machine Machine, IMailbox Keyspace, ILog Log)
{
    /// <summary>The background saves that are running.</summary>
    public RunningSaves Running { get; } = new();

    /// <inheritdoc cref="ISavingHost.Engine"/>
    public CommandEngine Engine => Host.Engine;

    /// <summary>The engine's time of day, in milliseconds since 1970.</summary>
    public long UnixMs => Engine.Server.UnixTimeMicroseconds / 1000;
}

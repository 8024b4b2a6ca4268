using AkkaKv.Actors.Composition;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration;

/// <summary>What surrounds a <see cref="NodeProcess"/>: the command line and the operating system, or the simulator. Calls come one at a time.</summary>
internal interface IProcessShell
{
    /// <summary>Reads the configuration, before each life of the node. Returns null if it is wrong, after reporting why.</summary>
    LoadedConfiguration? LoadConfiguration();

    /// <summary>Opens the log for one life, after which it is disposed.</summary>
    ILoggerFactory OpenLog(NodeSettings settings);

    /// <summary>The source of the actor systems for one life.</summary>
    IActorSystems CreateActorSystems(LoadedConfiguration configuration, ILoggerFactory loggers);

    /// <summary>Opens the HTTP port for one life, before the node starts, so that a node that loads for long is seen to be alive. Returns null if there is none.</summary>
    /// <exception cref="NodeStartException">The port cannot be opened.</exception>
    IDisposable? OpenOperationsPort(NodeSettings settings, RunningNode node);

    /// <summary>The node's ports are open and its data are loaded. Called once in each life.</summary>
    void OnServing();

    /// <summary>The node keeps serving after a signal, because data would be lost.</summary>
    void OnStopRefused();

    /// <summary>Tells the user why the node cannot start.</summary>
    void ReportError(string message);

    /// <summary>The process is to exit. This is the last call.</summary>
    void OnExited(ProcessExit exit);
}

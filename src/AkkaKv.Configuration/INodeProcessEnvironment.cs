using AkkaKv.Actors.Composition;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration;

/// <summary>The environment of a <see cref="NodeProcess"/>: the command line and the operating system, or the simulator. Calls come one at a time.</summary>
internal interface INodeProcessEnvironment
{
    /// <summary>Reads the configuration, before each start of the node or its data node. Returns null if it is invalid, after reporting why.</summary>
    LoadedConfiguration? LoadConfiguration();

    /// <summary>Checks that the node can join the programs that run in its cluster, before it writes any file.</summary>
    /// <exception cref="NodeStartException">It cannot.</exception>
    void CheckPeers(NodeSettings settings);

    /// <summary>Opens the log for one run of the node, after which it is disposed.</summary>
    ILoggerFactory OpenLog(NodeSettings settings);

    /// <summary>Creates the provider of actor systems for one run of the node.</summary>
    IActorSystemFactory CreateActorSystems(LoadedConfiguration configuration, ILoggerFactory loggers);

    /// <summary>
    /// Opens the HTTP port for one run of the node. This happens before the node starts, so that liveness probes succeed during a long load. Returns null if
    /// there is none.
    /// </summary>
    /// <exception cref="NodeStartException">The HTTP port cannot be opened.</exception>
    IDisposable? OpenOperationsPort(NodeSettings settings, RunningNode node);

    /// <summary>Called when the node's ports are open and its data is loaded, and again after each change of its shard assignment.</summary>
    void OnServing();

    /// <summary>Called when a service manager may go on to the next process. It may be called again later.</summary>
    void OnReady();

    /// <summary>Called when the node keeps serving after a stop signal, because stopping would lose data.</summary>
    void OnStopRefused();

    /// <summary>Tells the user why the node cannot start.</summary>
    void ReportError(string message);

    /// <summary>Called last, when the node's process is about to exit.</summary>
    void OnExited(NodeExitKind exit);
}

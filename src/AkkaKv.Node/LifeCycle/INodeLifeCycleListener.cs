using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>Receives a node's life cycle events. Calls come one at a time, and only those that return settings may block.</summary>
public interface INodeLifeCycleListener
{
    /// <summary>The ports are open and the data are loaded, also after a reassignment. Not called if the start fails or the node is stopped first.</summary>
    void OnStarted();

    /// <summary>A machine of a roster is back in its cluster, or can do no more until other machines start. Called again after a rejoin.</summary>
    void OnMachineReady()
    {
        // Only a host with a service manager needs to know.
    }

    /// <summary>The data node has stopped for a new shard assignment. Stores that, and returns the next data node's settings.</summary>
    /// <remarks>An exception ends the node.</remarks>
    NodeSettings OnReassigned(ShardAssignmentChange change) => throw new NotSupportedException("This host does not support automatic shard assignment.");

    /// <summary>The data node has stopped, to start again from its files. Returns the next data node's settings.</summary>
    /// <remarks>An exception ends the node.</remarks>
    NodeSettings OnDataNodeRestart() => throw new NotSupportedException("This host cannot restart a data node.");

    /// <summary>The directories of a machine's further shard copies; null if the host has none.</summary>
    ICopyDirectories? Copies => null;

    /// <summary>A signal asked the node to stop, but it keeps serving because data would be lost.</summary>
    void OnStopRefused(string reason);

    /// <summary>The node has stopped completely. This is the last call, also after a failed start.</summary>
    void OnStopped(NodeStopResult outcome);
}

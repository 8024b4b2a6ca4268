namespace AkkaKv.Node.LifeCycle;

/// <summary>Receives a node's life cycle events. Calls come one at a time and must not block.</summary>
public interface INodeLifeCycleListener
{
    /// <summary>The ports are open and the data are loaded. Not called if the start fails or the node is stopped first.</summary>
    void OnStarted();

    /// <summary>A signal asked the node to stop, but it keeps serving because data would be lost.</summary>
    void OnStopRefused(string reason);

    /// <summary>The node has stopped completely. This is the last call, also after a failed start.</summary>
    void OnStopped(NodeStopResult outcome);
}

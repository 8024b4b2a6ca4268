using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>The life cycle operations that a node's actors may request. Safe from any thread.</summary>
internal interface INodeControl
{
    /// <inheritdoc cref="NodeLifeCycle.Stop"/>
    void Stop();

    /// <inheritdoc cref="NodeLifeCycle.Reassign"/>
    void Reassign(ShardAssignmentChange change);

    /// <inheritdoc cref="NodeLifeCycle.RestartDataNode"/>
    void RestartDataNode();

    /// <summary>Starts a further shard copy in a machine, or keeps one without a shard running for a while longer.</summary>
    void RunCopy(int copy);

    /// <inheritdoc cref="NodeLifeCycle.Join"/>
    void Join(ManualClusterMembership membership);

    /// <inheritdoc cref="NodeLifeCycle.OnMachineReady"/>
    void OnMachineReady();

    /// <inheritdoc cref="NodeLifeCycle.OnActorsEnded"/>
    void OnActorsEnded();

    /// <inheritdoc cref="NodeLifeCycle.Abort"/>
    void Abort(Exception defect);
}

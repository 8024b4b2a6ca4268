using AkkaKv.Settings;

namespace AkkaKv.Node.LifeCycle;

/// <summary>Keeps the state of a machine's further shard copies.</summary>
/// <remarks>The methods block, and throw what the disk throws or <see cref="NodeStartException"/>.</remarks>
public interface ICopyDirectories
{
    /// <summary>The numbers of the copies that have a shard.</summary>
    IReadOnlyList<int> FindAssigned();

    /// <summary>Creates a copy's directory if it is missing, and returns the settings with which the copy starts.</summary>
    NodeSettings Open(int copy);

    /// <summary>Stores the new assignment of a copy whose data node has stopped.</summary>
    void Assign(int copy, ShardAssignmentChange change);

    /// <summary>Notes that a copy has ended without saving its data, for the exit code.</summary>
    void OnDataLost();
}

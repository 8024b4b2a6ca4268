using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks that a moved key keeps its encoding and its idle time. Replication keeps neither, so the reference engine cannot predict them. Instead, keys that no
/// client reads are inspected before and after each move.
/// </summary>
internal sealed class MovedKeyMetadataChecker
{
    /// <summary>
    /// The name prefix of the keys whose encoding and idle time are checked across slot moves. These keys are written before the first fault and never removed.
    /// </summary>
    public const string KeyPrefix = "idle:";

    /// <summary>The tolerance for comparing idle times. They are reported in whole seconds, and the clocks of two hosts differ.</summary>
    private const long IdleToleranceSeconds = 2;

    private const long TimeoutMs = 2_000;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 12).Select(number => $"{KeyPrefix}{number}")];

    private readonly ClusterSimulation _world;
    private readonly Dictionary<ObservedSlotMove, StateBeforeMove> _before = [];

    private MovedKeyMetadataChecker(ClusterSimulation world) => _world = world;

    /// <summary>
    /// Writes the test keys and starts checking them across slot moves. The keys are hashes that have outgrown the compact encoding and then shrunk again.
    /// </summary>
    public static void Start(ClusterSimulation world)
    {
        if (world.Options is not { HasShards: true, HasQuorum: true })
        {
            return;
        }

        var link = world.Cli.Connect(world.Hosts.First(host => host.HasRouter), SimulatedClusterTopology.RouterPort);
        link.Send([.. Keys.SelectMany(key => new string[][] { ["HSET", key, "field", new string('x', 100)], ["HSET", key, "field", "short"] })], TimeoutMs,
            (_, _) => link.Close());
        world.Moves.Entered += new MovedKeyMetadataChecker(world).OnEntered;
    }

    private void OnEntered(ObservedSlotMove move)
    {
        if (move.State == ObservedSlotMove.Succeeded && _before.TryGetValue(move, out var before))
        {
            Look(before.Target, before.Key, after => Compare(move, before, after));
        }
        else if (move is { State: ObservedSlotMove.Following, Target: { } target }
            && Array.Find(Keys, key => move.Has(KeySlot.Of(Encoding.ASCII.GetBytes(key)))) is { } key)
        {
            Look(target, key, atTarget => Look(move.Source, key, atSource =>
            {
                // Keep the observations only if the source shard still serves the key, which proves that the target shard was inspected before the slot changed
                // owner.
                if (atSource.Idle is { IsError: false, IsNull: false } && atTarget.Info.IsMaster)
                {
                    _before[move] = new StateBeforeMove(key, atSource, target, atTarget.Info["master_replid"]);
                }
            }));
        }
    }

    private void Compare(ObservedSlotMove move, StateBeforeMove before, KeyEncodingAndIdleTime after)
    {
        // Skip the comparison if the slot move's target has restarted or failed over, which shows as a new replication id.
        if (after.Idle is not { IsError: false, IsNull: false } || !after.Info.IsMaster || after.Info["master_replid"] != before.TargetHistory)
        {
            return;
        }

        var atSource = before.AtSource;
        if (after.Idle.Integer < atSource.Idle.Integer - IdleToleranceSeconds || after.Encoding.Text != atSource.Encoding.Text)
        {
            _world.Fail("metadata",
                $"{before.Key} was a {atSource.Encoding} and idle for {atSource.Idle} s; after {move} it is a {after.Encoding} and idle for {after.Idle} s");
        }
    }

    private void Look(SimulatedHost node, string key, Action<KeyEncodingAndIdleTime> seen)
    {
        var link = _world.Cli.Connect(node, SimulatedClusterTopology.DataPort);
        link.Send([["OBJECT", "ENCODING", key], ["OBJECT", "IDLETIME", key], ["INFO", "replication"]], TimeoutMs, (replies, _) =>
        {
            link.Close();
            if (replies is [{ } encoding, { } idle, { IsError: false } info])
            {
                seen(new KeyEncodingAndIdleTime(encoding, encoding.IsError ? encoding : idle, new DataNodeInfoReply(info.Text, _world.Queue.NowMs)));
            }
        });
    }

    private sealed record KeyEncodingAndIdleTime(RespValue Encoding, RespValue Idle, DataNodeInfoReply Info);

    private sealed record StateBeforeMove(string Key, KeyEncodingAndIdleTime AtSource, SimulatedHost Target, string TargetHistory);
}

using System.Globalization;
using AkkaKv.Cluster;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Tests.LifeCycle;

/// <summary>Stands in for a node's actors, listener and log: records each call, and answers when the test says so.</summary>
internal sealed class ScriptedNodeActors : INodeActors, IClusterActorSystem, INodeLifeCycleListener, ILog
{
    private readonly List<(string Name, Action<object?> Answer)> _open = [];

    public List<string> Calls { get; } = [];

    public List<string> Lines { get; } = [];

    public NodeStopResult? Outcome { get; private set; }

    public ILog Log => this;

    public bool HasData { get; set; } = true;

    public bool HasLease { get; set; }

    public TimeSpan? DrainTimeout { get; set; }

    /// <summary>Completes the oldest pending call with the given name that the code under test has made to this fake.</summary>
    public void Answer(string name, object? value = null)
    {
        int index = _open.FindIndex(call => call.Name == name);
        Assert.True(index >= 0, $"No call of {name} is open; there were: {string.Join(", ", Calls)}");
        Action<object?> answer = _open[index].Answer;
        _open.RemoveAt(index);
        answer(value);
    }

    public void Start(Action listening, Action<Exception> failed) => Open("start", listening, failed);

    public void AwaitData(Action loaded, Action<Exception> failed) => Open("load", loaded, failed);

    public void StopDataNode(Action stopped)
    {
        HasData = false;
        Open("stop data node", _ => stopped());
    }

    public void StartDataNode(NodeSettings settings, Action listening, Action<Exception> failed)
    {
        HasData = true;
        Open("start data node", listening, failed);
    }

    public void WarmUp() => Calls.Add("warm up");

    public void AskToLeave(Action<NodeStopDecision> answered) => Open("leave", verdict => answered((NodeStopDecision)verdict!));

    public void FindSuccessor(Action<bool> answered) => Open("find successor", found => answered((bool)found!));

    public void HandOver(Action done) => Open("hand over", _ => done());

    public void Save(PrepareStop how, Action<PrepareStopResult> answered) =>
        Open(how.IsForced ? "final save" : "save", unsaved => answered(new PrepareStopResult((string?)unsaved)));

    public void Drain(Action drained) => Open("drain", _ => drained());

    public void Terminate(Action terminated) => Open("terminate", _ => terminated());

    public void Recreate(Action<Exception> failed) => Open("recreate", error => failed((Exception)error!));

    public void Watch(Action ended) => Open("watch", _ => ended());

    public void OnStarted() => Calls.Add("started");

    public NodeSettings OnReassigned(ShardAssignmentChange change)
    {
        Calls.Add($"store {change.Shard?.Name}");

        // The life cycle only passes the settings on.
        return null!;
    }

    public void OnStopRefused(string reason) => Calls.Add($"refused: {reason}");

    public void OnStopped(NodeStopResult outcome)
    {
        Assert.Null(Outcome);
        Outcome = outcome;
    }

    public void Debug(string format, params object?[] arguments) => Write(format, arguments);

    public void Info(string format, params object?[] arguments) => Write(format, arguments);

    public void Warning(string format, params object?[] arguments) => Write(format, arguments);

    public void Error(string format, params object?[] arguments) => Write(format, arguments);

    public void Error(Exception cause, string format, params object?[] arguments) => Write(format, arguments);

    private void Write(string format, object?[] arguments) => Lines.Add(string.Format(CultureInfo.InvariantCulture, format, arguments));

    private void Open(string name, Action done, Action<Exception> failed) => Open(name, error => (error is Exception e ? () => failed(e) : done)());

    private void Open(string name, Action<object?> answer)
    {
        Calls.Add(name);
        _open.Add((name, answer));
    }
}

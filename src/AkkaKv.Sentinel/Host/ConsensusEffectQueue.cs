using AkkaKv.Cluster.Consensus;

namespace AkkaKv.Sentinel.Host;

/// <summary>Performs the effects of a consensus in their order. Nothing that follows a write of its state happens before that write is on the disk.</summary>
/// <param name="persist">Begins a write, which ends with a call of <see cref="OnWritten"/>.</param>
/// <param name="send">Sends a message.</param>
/// <param name="learn">Takes a chosen value.</param>
internal sealed class ConsensusEffectQueue<T>(Action<ConsensusState<T>> persist, Action<SendConsensusMessage<T>> send, Action<T> learn)
    where T : class
{
    private readonly Queue<ConsensusEffect<T>> _todo = new();
    private bool _isWriting;

    /// <summary>How many effects wait for the disk.</summary>
    public int Count => _todo.Count;

    /// <summary>Adds effects, and performs as many as it may.</summary>
    public void Perform(params IEnumerable<ConsensusEffect<T>> effects)
    {
        foreach (var effect in effects)
        {
            _todo.Enqueue(effect);
        }

        while (!_isWriting && _todo.TryDequeue(out var effect))
        {
            switch (effect)
            {
                case PersistConsensusState<T> write:
                    _isWriting = true;
                    persist(write.Memory);
                    break;
                case SendConsensusMessage<T> message:
                    send(message);
                    break;
                case ValueLearned<T> learned:
                    learn(learned.Value);
                    break;
            }
        }
    }

    /// <summary>Goes on after a write has reached the disk.</summary>
    public void OnWritten()
    {
        _isWriting = false;
        Perform();
    }
}

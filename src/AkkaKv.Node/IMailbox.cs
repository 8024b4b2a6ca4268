namespace AkkaKv.Node;

/// <summary>An actor as the cores see it. It handles its messages one at a time, in the order in which they were posted.</summary>
public interface IMailbox
{
    /// <summary>Safe from any thread. If the actor is idle, it may handle the message before this returns.</summary>
    void Post(object message);
}

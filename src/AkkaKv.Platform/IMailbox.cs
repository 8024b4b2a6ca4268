namespace AkkaKv.Platform;

/// <summary>An actor's mailbox. The actor handles its messages one at a time, in the order in which they were posted.</summary>
public interface IMailbox
{
    /// <summary>Sends a message to the actor, from any thread. An idle actor may handle the message before this method returns.</summary>
    void Post(object message);
}

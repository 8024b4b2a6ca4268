namespace AkkaKv.Router.Masters;

/// <summary>A client that waits for a shard or for a time.</summary>
internal interface IWaitingClient
{
    /// <summary>Lets the client try its requests again at the loop's next flush.</summary>
    void Schedule();

    /// <summary>Like <see cref="Schedule"/>, and also rechecks the client's connections. Call it when a master or connection changes, or on a timer.</summary>
    void Review();
}

namespace AkkaKv.Node.Router;

/// <summary>A client of a router, as the router's actor sees it. Called from any thread.</summary>
internal interface IRoutedClient
{
    /// <summary>Begins to read what it sends.</summary>
    void StartReceiving();

    /// <summary>Time passes: requests expire, a connection that could not be made is tried again. Returns whether it has to be called again.</summary>
    bool Tick();

    /// <summary>The master of this name is about to give its role away.</summary>
    void MasterLeaves(string masterName);

    /// <summary>A master is elsewhere now.</summary>
    void MastersMoved();

    /// <summary>Ends its connection.</summary>
    void Close();
}

/// <summary>Who has a connection to a master.</summary>
internal interface IUpstreamOwner
{
    /// <summary>Replies have come; false asks the connection to stop reading until <see cref="UpstreamConnection.Resume"/>.</summary>
    bool OnUpstreamInput(UpstreamConnection connection);

    /// <summary>The connection has ended.</summary>
    void OnUpstreamClosed(UpstreamConnection connection);

    /// <summary>Everything sent to the master has left.</summary>
    void OnUpstreamDrained();
}

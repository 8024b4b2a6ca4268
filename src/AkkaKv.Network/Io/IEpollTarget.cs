namespace AkkaKv.Network.Io;

/// <summary>Gets the events of one descriptor of an <see cref="EpollLoop"/>.</summary>
internal interface IEpollTarget
{
    /// <summary>Called on the loop's thread.</summary>
    void OnEvents(uint events);
}

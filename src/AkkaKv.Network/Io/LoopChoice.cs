namespace AkkaKv.Network.Io;

/// <summary>Which <see cref="EpollLoop"/> serves a socket.</summary>
/// <param name="ServesKeyspace">See <see cref="ConnectedSocket.ServesKeyspace"/>.</param>
/// <param name="Number">See <see cref="ConnectedSocket.PreferredThread"/>.</param>
/// <param name="Copy">See <see cref="ConnectedSocket.Copy"/>.</param>
internal readonly record struct LoopChoice(bool ServesKeyspace, int? Number, int Copy = 0);

namespace AkkaKv.Engine.Host;

/// <summary>The host's clocks in milliseconds.</summary>
internal static class ServerClockExtensions
{
    extension(IServerControl server)
    {
        public long MonotonicMs => server.TimestampNanoseconds / 1_000_000;

        public long UnixMs => server.UnixTimeMicroseconds / 1000;
    }
}

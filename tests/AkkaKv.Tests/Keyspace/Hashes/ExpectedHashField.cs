using AkkaKv.Keyspace;

namespace AkkaKv.Tests.Keyspace.Hashes;

/// <summary>The expected state of a hash field.</summary>
internal readonly record struct ExpectedHashField(string Value, long ExpireAtMs)
{
    public bool Expires => ExpireAtMs != Database.NoExpiry;

    public bool IsExpired(long nowMs) => Expires && nowMs > ExpireAtMs;
}

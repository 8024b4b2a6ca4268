using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>An endpoint that looks like a single server to a plain client: a data node, or the router of several shards.</summary>
public interface ISingleEndpointFixture
{
    /// <summary>The server's RESP port.</summary>
    int Port { get; }

    /// <summary>If the server is a <see cref="StartedCluster"/>, fails unless it has been quiet since the last check.</summary>
    void AssertQuiet()
    {
    }
}

/// <summary>Helpers for an <see cref="ISingleEndpointFixture"/>.</summary>
public static class SingleEndpointFixtureExtensions
{
    /// <summary>Sends one request and asserts that it is not refused.</summary>
    public static async Task<RespValue> CallAsync(this ISingleEndpointFixture server, params string[] request)
    {
        RespValue reply = await RespConnection.OnceAsync(server.Port, request);
        Assert.False(reply.IsError, reply.Text);
        return reply;
    }
}

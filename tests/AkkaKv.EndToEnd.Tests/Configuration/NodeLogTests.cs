using System.Reflection;
using AkkaKv.Configuration;
using Microsoft.Extensions.Logging;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Tests the log lines about a node process's start, stop and configuration.</summary>
public sealed class NodeLogTests
{
    [Fact]
    public void Each_log_line_has_its_own_event_id()
    {
        var methods = typeof(ConfigurationLoader).Assembly.GetType("AkkaKv.Configuration.NodeLog", throwOnError: true)!.GetMethods();
        var ids = methods.SelectMany(method => method.GetCustomAttributes<LoggerMessageAttribute>()).Select(line => line.EventId).ToList();

        Assert.NotEmpty(ids);
        Assert.Distinct(ids);
    }
}

using System.Security.Cryptography;
using System.Text;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads.Reference;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// The Lua code for the <see cref="SequentialClientWritePatterns.Scripts"/> workload, and a simulated client that reloads the code periodically, as redeploying
/// an application would.
/// </summary>
internal static class WorkloadLuaScripts
{
    public const string Script = "redis.call('RPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])";
    public const string Function = "record";

    private const string Library = $"#!lua name=workload\nredis.register_function('{Function}', function(KEYS, ARGV) {Script} end)";

    public static string ScriptDigest { get; } = Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes(Script)));

    public static void Start(WorkloadContext context, ReferenceEngine reference, SimulationRandom random)
    {
        WorkloadRequest[] loads = [WorkloadRequest.Write("FUNCTION", "LOAD", "REPLACE", Library), WorkloadRequest.Write("SCRIPT", "LOAD", Script)];
        foreach (var load in loads)
        {
            reference.Run(load.Commands[0]);
        }

        var client = new SimulatedRedisClient(context, random, "deployer", needsRouter: true);
        var isLoaded = false;
        context.Repeat(() => isLoaded ? random.Between(2000, 20_000) : 300, next => client.Send(loads, answers =>
        {
            isLoaded = answers.All(answer => answer is { Outcome: RequestOutcome.Executed, Reply.IsError: false });
            next();
        }));
    }
}

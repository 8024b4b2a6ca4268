using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// A router's clients that always have writes in flight: pipelines, transactions, scripts, functions, blocking pops and moves, consumer groups, module
/// commands, publications and split requests. Each knows every reply in advance, so an error, a disconnect, a lost write and a second execution all show.
/// </summary>
internal sealed class ExactlyOnceClients
{
    private const long TimeoutMs = 60_000;

    /// <summary>The pause between two rounds, which keeps long waits cheap to simulate.</summary>
    private const long IdleMs = 100;
    private const string Script = "redis.call('RPUSH', KEYS[2], 'x') return {redis.call('INCR', KEYS[1]), redis.call('LPOP', KEYS[2])}";
    private const string Library = "#!lua name=counters\nredis.register_function('count', function(keys) return redis.call('INCR', keys[1]) end)";

    private readonly EventQueue _queue;
    private readonly Func<SimulatedRespClient> _connect;
    private readonly List<long> _rounds = [];
    private string? _surprise;
    private long _hurryUntilMs;

    /// <summary>Starts the clients. All keys except one of the split requests are in the slot of <paramref name="tag"/>.</summary>
    public ExactlyOnceClients(EventQueue queue, Func<SimulatedRespClient> connect, string tag)
    {
        (_queue, _connect) = (queue, connect);
        foreach (var protocol in (string[])["2", "3"])
        {
            var key = $"{{{tag}}}{protocol}";
            Run(protocol, n => [(["GET", key + "a"], n == 1 ? "" : $"{(2 * n) - 2}"), (["INCR", key + "a"], $"{(2 * n) - 1}"),
                (["SETNX", key + "a", "0"], "0"), (["INCR", key + "a"], $"{2 * n}"), (["GET", key + "a"], $"{2 * n}")]);
            Run(protocol, n => [(["RPUSH", key + "b", $"{n}"], "1"), (["LPOP", key + "b"], $"{n}")]);
            Run(protocol, n => [(["MULTI"], "OK"), (["INCR", key + "c"], "QUEUED"), (["SET", key + "d", $"{n}"], "QUEUED"), (["EXEC"], $"{n} OK"),
                (["MULTI"], "OK"), (["GETDEL", key + "d"], "QUEUED"), (["EXEC"], $"{n}")]);
            Run(protocol, n => [(["EVAL", Script, "2", key + "e", key + "f"], $"{n} x")]);
            Run(protocol, n => [(["MSET", key + "g", $"{n}", "foo" + protocol, $"{n}"], "OK"), (["DEL", key + "g", "foo" + protocol], "2")]);
            Run(protocol, n => [(["JSON.SET", key + "h", "$", "0", "NX"], n == 1 ? "OK" : ""), (["JSON.NUMINCRBY", key + "h", ".", "1"], $"{n}")]);
            Run(protocol, n => [(["BF.ADD", key + "i", $"{n}"], "1"), (["DEL", key + "i"], "1")]);
            Run(protocol, n => [(["FCALL", "count", "1", key + "j"], $"{n}")], first: ["FUNCTION", "LOAD", "REPLACE", Library]);
            Run(protocol, n => [(["INCR", key + "k"], $"{(2 * n) - 1}"), (["PUBLISH", key, "news"], "0"), (["INCR", key + "k"], $"{2 * n}"),
                (["GET", key + "k"], $"{2 * n}"), (["SPUBLISH", key, "news"], "0")]);
            Run(protocol, n => [(["SCRIPT", "LOAD", $"return {n}"], null), (["INCR", key + "l"], $"{n}"), (["WAIT", "1", "0"], null)]);
            Run(protocol, n => [(["MULTI"], "OK"), (["CLIENT", "SETNAME", $"n{n}"], "QUEUED"), (["INCR", key + "m"], "QUEUED"), (["EXEC"], $"OK {n}"),
                (["CLIENT", "GETNAME"], $"n{n}")]);
            Run(protocol, n => [(["LPUSH", key + "jobs", $"{n}"], null)], pauseMs: 3);
            Run(protocol, n => [(["BLMOVE", key + "jobs", key + "taken", "RIGHT", "LEFT", "0"], $"{n}")]);
            Run(protocol, n => [(["BRPOP", key + "taken", "0"], $"{key}taken {n}")]);
            Run(protocol, n => [(["XADD", key + "log", $"{n}-0", "n", $"{n}"], $"{n}-0")], pauseMs: 3);
            Run(protocol, n => [(["XREADGROUP", "GROUP", "g", "c", "COUNT", "1", "BLOCK", "0", "STREAMS", key + "log", ">"], $"{key}log {n}-0 n {n}")],
                first: ["XGROUP", "CREATE", key + "log", "g", "0", "MKSTREAM"]);
        }
    }

    /// <summary>How many rounds each client has completed. Fails the test if one has had a surprise.</summary>
    public long[] Rounds
    {
        get
        {
            Assert.True(_surprise is null, _surprise);
            return [.. _rounds];
        }
    }

    /// <summary>Makes the clients work without pauses. Returns the time after which all of them do, and go on for as long again.</summary>
    public long Hurry()
    {
        const long RampMs = IdleMs + 20;
        _hurryUntilMs = _queue.NowMs + (2 * RampMs);
        return RampMs;
    }

    private static string Flatten(RespValue reply) => reply.Items.Count > 0 ? string.Join(' ', reply.Items.Select(Flatten)) : reply.IsNull ? "" : reply.Text;

    /// <summary>Repeats a pipeline, which gives each command with its reply; null stands for any reply but an error.</summary>
    private void Run(string protocol, Func<long, (string[] Command, string? Reply)[]> pipelineOf, long pauseMs = 0, string[]? first = null)
    {
        var (link, index) = (_connect(), _rounds.Count);
        _rounds.Add(0);
        link.Send([["HELLO", protocol], first ?? ["PING"]], TimeoutMs, (_, _) => Next());

        void Next()
        {
            if (!link.IsOpen)
            {
                _surprise ??= "a disconnect";
                return;
            }

            var pipeline = pipelineOf(_rounds[index] + 1);
            link.Send([.. pipeline.Select(step => step.Command)], TimeoutMs, (replies, _) =>
            {
                foreach (var (step, reply) in pipeline.Zip(replies))
                {
                    if (reply is not { IsError: false } || Flatten(reply) != (step.Reply ?? Flatten(reply)))
                    {
                        _surprise ??= $"At {_queue.NowMs} ms, {string.Join(' ', step.Command)} got {reply?.ToString() ?? "no answer"} instead of {step.Reply}";
                        return;
                    }
                }

                _rounds[index]++;
                _queue.AfterMs(pauseMs + (_queue.NowMs < _hurryUntilMs ? 0 : IdleMs), Next);
            });
        }
    }
}

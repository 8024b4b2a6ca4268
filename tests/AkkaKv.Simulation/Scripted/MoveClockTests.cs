using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The slot of the tag <c>{b}</c> moves to a shard whose clocks differ.</summary>
public sealed class MoveClockTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Distant = "4000000000000";

    /// <summary>Each gives the key <c>@</c>, or its field <c>f</c>, a minute to live.</summary>
    private static readonly string[] Writes =
    [
        "SET @ v NX EX 60",
        "MSETEX 1 @ v EX 60",
        "SET @ v | GETEX @ EX 60",
        "RPUSH @ v | EXPIRE @ 50 | EXPIRE @ 60 GT",
        "SET {c}source v EX 60 | RENAME {c}source @",
        "HSET @ f v g v | HEXPIRE @ 60 FIELDS 1 f",
        "HSETEX {c}source EX 60 FIELDS 1 f v | RENAME {c}source @",
        $"HSET @ f v {string.Join(' ', Enumerable.Range(0, 4_000))} | HEXPIRE @ 60 FIELDS 1 f",
    ];

    [Theory]
    [InlineData(100_000)]
    [InlineData(-100_000)]
    [InlineData(300)]
    public void Keys_and_fields_keep_the_time_that_they_have_left(int leadMs)
    {
        StartWithLead(leadMs);
        var lives = Write("copied");
        BeginMove();
        Await("the end of the copy", () => Show([Call(Node(1), "CLUSTER", "GETSLOTMIGRATIONS")]).Contains("replicating", StringComparison.Ordinal));
        lives.AddRange(Write("followed"));
        Assert.Equal("v", Ask(Node(1), "GET", "{b}followed0"));
        AwaitLog(Node(1), "have moved");

        Assert.All(lives, life => Assert.InRange(EndOf(life.Question) - life.EndMs, -20, 20));
        Kill(Node(4));
        AwaitReply("v", Router, "GET", "{b}copied0");
        Assert.All(lives, life => Assert.InRange(EndOf(life.Question) - life.EndMs, -20, 20));
    }

    [Fact]
    public void What_expires_during_the_move_does_not_come_back()
    {
        StartWithLead(-100_000);
        Assert.Equal("OK", Ask(Node(1), "DEBUG", "SET-ACTIVE-EXPIRE", "0"));
        Assert.Equal("OK 2 1", Send(Connect(Router), "SET {b}k v PX 300 | HSET {b}h f v g v | HPEXPIRE {b}h 300 FIELDS 1 f"));
        BeginMove();
        AwaitLog(Node(1), "have moved");

        Assert.Equal("0 g", Send(Connect(Router), "EXISTS {b}k | HKEYS {b}h"));
    }

    [Theory]
    [InlineData(3, "EX 60")]
    [InlineData(100_000, $"PXAT {Distant}")]
    public void A_deadline_keeps_its_date_if_the_clocks_agree_or_it_is_far_away(int leadMs, string expiry)
    {
        StartWithLead(leadMs);
        var before = Send(Connect(Router), $"SET {{b}}k v {expiry} | PEXPIRETIME {{b}}k");
        BeginMove();
        AwaitLog(Node(1), "have moved");

        Assert.Equal(before, $"OK {Ask(Router, "PEXPIRETIME", "{b}k")}");
    }

    private void StartWithLead(int leadMs)
    {
        StartWithPatientRouter(new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null });
        Array.ForEach([Node(4), Node(5), Node(6)], node => node.Hardware.DateErrorMs += leadMs);
    }

    private void BeginMove() =>
        Assert.Equal("OK", Ask(Node(1), "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", Ask(Node(4), "CLUSTER", "MYID")));

    private List<(string Question, long EndMs)> Write(string name)
    {
        Send(Connect(Router), string.Join(" | ", Writes.Select((write, index) => write.Replace("@", $"{{b}}{name}{index}", StringComparison.Ordinal))));
        var questions = Writes.Select((write, index) => write[0] == 'H' ? $"HPTTL {{b}}{name}{index} FIELDS 1 f" : $"PTTL {{b}}{name}{index}");
        return [.. questions.Select(question => (question, EndOf(question)))];
    }

    /// <summary>When a key or field expires, in the simulation's time.</summary>
    private long EndOf(string question)
    {
        var reply = Call(Router, question.Split(' '));
        var leftMs = (reply.Items is [var ofField] ? ofField : reply).Integer;
        Assert.InRange(leftMs, 1, 60_000);
        return World.Queue.NowMs + leftMs;
    }
}

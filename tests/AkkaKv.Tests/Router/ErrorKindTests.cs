using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>The router decides by the kinds that a master states, and its clients see nothing of them.</summary>
public sealed class ErrorKindTests() : RouterTestBase(shards: 1)
{
    [Theory]
    [InlineData("call")]
    [InlineData("pcall")]
    public void A_script_whose_first_write_is_refused_is_repeated(string call)
    {
        World.Master.Node.Replication.IsFenced = true;
        Assert.Equal("", Client.Ask($"EVAL return(redis.{call}(ARGV[1],KEYS[1])) 1 k INCR"));

        World.Master.Node.Replication.IsFenced = false;

        Assert.Equal("1", Client.ReadAfter(200));
    }

    [Fact]
    public void No_mark_reaches_a_client_or_the_statistics()
    {
        const string noScript = "(error) NOSCRIPT No matching script. Please use EVAL.";

        Client.Send("EVALSHA none 0|MULTI|EVALSHA none 0|EXEC");

        Assert.Equal([noScript, "OK", "QUEUED", $"[{noScript}]"], Client.ReadValues().Select(reply => reply.ToString()));
        Assert.Contains("errorstat_NOSCRIPT:count=2", World.Master.Ask("INFO errorstats"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_has_the_same_kind_on_a_socket_as_on_a_channel()
    {
        byte[][] checks =
        [
            [.. CommonErrorReplies.ReadOnly], [.. CommonErrorReplies.Fenced], [.. CommonErrorReplies.Loading], [.. CommonErrorReplies.NoReplicas],
            [.. CommonErrorReplies.MustRunAlone], [.. CommonErrorReplies.MustRunLater], [.. SlotOwnershipCheck.NotKnown], [.. SlotOwnershipCheck.Closed],
            [.. LockedKeyCheck.Stuck], QuorumAccessState.NoMajority, QuorumAccessState.StateNotSaved, [.. "MOVED 1 a:1"u8], [.. "NOPERM no"u8],
        ];
        TypedError[] errors = [RoundErrors.Unavailable, RoundErrors.NoAnswer, RoundErrors.WatchEnded, .. checks.Select(check => RoundErrors.OfCheck(check))];

        Assert.All(errors, error =>
        {
            Assert.Equal(error, Carry(error, ErrorMarks.Classifier));
            Assert.Equal(error, Carry(error, ErrorSentences.Classifier));
        });
    }

    [Theory]
    [InlineData("READONLY You can't write against a read only replica.", ErrorKind.NotMaster)]
    [InlineData("LOADING Redis is loading the dataset in memory", ErrorKind.NotServing)]
    [InlineData("NOREPLICAS Not enough good replicas to write.", ErrorKind.Aborted)]
    public void A_refused_EXEC_of_Redis_is_classified_by_its_reason(string reason, ErrorKind kind) => Assert.Equal(
        kind, ErrorSentences.Classifier.Parse(Encoding.ASCII.GetBytes($"-EXECABORT Transaction discarded because of: {reason}\r\n"))!.ErrorKind);

    private static TypedError Carry(TypedError error, IErrorClassifier classifier)
    {
        var output = new OutputBuffer();
        new ReplyWriter(output) { MarksErrors = classifier is ErrorMarks }.Error(error);
        var reply = classifier.Parse(output.ToArray())!;
        return new TypedError(reply.ErrorKind, reply.Text);
    }
}

using AkkaKv.Engine.Statistics;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Slots;

public sealed class RequestSampleTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("SET key# v", 0.5)]
    [InlineData("INCR hot", 1)]
    [InlineData("DBSIZE", 1)]
    [InlineData("MSET {tag#}a v {tag#}b v", 0.5)]
    [InlineData("MSET a# v b# v", 2.25)]
    [InlineData("MULTI|SET a# v|SET b# v|EXEC", 2.25)]
    [InlineData("EVAL redis.call('GET',ARGV[1]);redis.call('GET',ARGV[2]) 0 a# b#", 2.25)]
    [InlineData("MSET jobs:a# v jobs:b# v", 1)]
    public void A_sample_predicts_the_work_of_the_busier_half(string requests, double expected)
    {
        var sample = _node.Engine.Statistics.Sample = new RequestSample(new KeyPlacement(["jobs:"]));
        for (int number = 0; number < 200; number++)
        {
            Array.ForEach(requests.Replace("#", $"{number}", StringComparison.Ordinal).Split('|'), request => _node.Line(request));
        }

        Assert.Equal(expected, sample.WorkAfterSplit, 0.1);
    }
}

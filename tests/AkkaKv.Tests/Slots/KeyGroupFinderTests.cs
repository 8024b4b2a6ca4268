using System.Text;
using AkkaKv.Engine.Statistics;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Slots;

public sealed class KeyGroupFinderTests
{
    /// <summary>A bar separates requests, and the ways to place a group. The sign # stands for a number that differs in each round.</summary>
    [Theory]
    [InlineData("bull:mail:wait bull:mail:#", "", "bull:mail:")]
    [InlineData("s3_jobs.q1.wait s3_jobs.q1.#", "", "s3_jobs.q1.")]
    [InlineData("rq:queues rq:job:#x rq:queue:low", "", "rq:|rq:job: rq:queue:low rq:queues")]
    [InlineData("queues queue:default", "", "queue:default queues")]
    [InlineData("unacked_index unacked", "", "unacked")]
    [InlineData("queue task#", "", "queue task")]
    [InlineData("a:wait a:#|b:wait b:#", "", "a:|b:")]
    [InlineData("a:wait b:#|b:# c:#", "", "a:wait b: c:")]
    [InlineData("a:wait:x a:more", "a:wait:", "a:more a:wait:")]
    [InlineData("é# ü#", "", "")]
    [InlineData("#a #b", "", "")]
    public void Keys_that_are_used_together_give_prefixes(string requests, string rules, string groups)
    {
        string[][] sample =
        [
            .. from round in Enumerable.Range(0, 40)
               from request in requests.Split('|')
               select request.Replace("#", $"{round}", StringComparison.Ordinal).Split(' '),
        ];
        Assert.Equal(groups, string.Join('|', KeyGroupFinder.Find(sample, KeyPlacement.Parse(rules)).Select(group => string.Join(' ', group.Prefixes))));
    }

    [Theory]
    [InlineData("stock7 sold7", "", false)]
    [InlineData("shop:stock shop:sold", "", false)]
    [InlineData("shop:stock sold", "shop:", false)]
    [InlineData("queue task#", "", true)]
    [InlineData("a:wait a:#", "", true)]
    public void A_group_tells_whether_its_keys_change(string request, string rules, bool areChanging)
    {
        string[][] sample = [.. Enumerable.Range(0, 40).Select(round => request.Replace("#", $"{round}", StringComparison.Ordinal).Split(' '))];
        Assert.Equal([areChanging], KeyGroupFinder.Find(sample, KeyPlacement.Parse(rules)).Select(group => group.HasChangingKeys).Distinct());
    }

    [Fact]
    public void A_rare_request_does_not_tie_two_groups_together()
    {
        string[][] sample = [.. Enumerable.Range(0, 40).SelectMany(_ => (string[][])[["a:x", "a:y"], ["b:x", "b:y"]]), ["a:x", "b:x"]];
        Assert.DoesNotContain(KeyGroupFinder.Find(sample, KeyPlacement.None), group => group.Prefixes.DistinctBy(prefix => prefix[0]).Count() > 1);
    }

    [Theory]
    [InlineData("a{1}", "a b", "a{1} b{1}")]
    [InlineData("a{1} b{2} c{2}", "a b", "a{1} b{1} c{1}")]
    [InlineData("a{1} b", "a b", "a{3300} b")]
    [InlineData("a{3300} b c", "c a", "a{3300} b c")]
    public void Groups_are_joined_but_none_leaves_the_rule_of_an_operator(string rules, string group, string joined) =>
        Assert.Equal(joined, KeyGroupFinder.Join(KeyPlacement.Parse(rules), group.Split(' ')).ToString());

    [Fact]
    public void A_sample_keeps_the_requests_that_a_rule_could_help_and_allocates_nothing()
    {
        string[] requests = ["a b a", "{x}a {y}b c", "ruled:1 ruled:2", $"{new string('k', 300)} c"];
        byte[][][] keys = [.. requests.Select(request => request.Split(' ').Select(Encoding.ASCII.GetBytes).ToArray())];
        var (sample, rules) = (new KeyUseSample(), KeyPlacement.Parse("ruled:"));
        Fill();
        long before = GC.GetAllocatedBytesForCurrentThread();
        Fill();

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal([["a", "b"], [new string('k', 65), "c"]], sample.ListRequests());
        Assert.Equal([KeySlot.Of("ruled:"u8)], sample.RuledSlots);

        void Fill()
        {
            sample.Restart(rules);
            foreach (byte[][] request in keys)
            {
                foreach (byte[] key in request)
                {
                    sample.AddKey(key);
                }

                sample.EndRequest(isOfApplication: true);
            }
        }
    }
}

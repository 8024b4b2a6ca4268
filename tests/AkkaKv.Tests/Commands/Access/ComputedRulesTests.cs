using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Access;

public sealed class ComputedRulesTests
{
    [Fact]
    public void A_user_that_was_shown_after_each_change_ends_with_the_rules_of_one_that_was_not()
    {
        using TestNode node = new();
        string[] rules = ["+@read", "+@write", "-set", "+select|3", "on", "+config|get", "+@all", "-@admin", "-@all"];
        for (int count = 1; count <= rules.Length; count++)
        {
            Assert.Equal("OK", node.Ask("ACL", "SETUSER", "shown", rules[count - 1]));
            Assert.Equal("OK", node.Ask(["ACL", "SETUSER", $"fresh{count}", .. rules[..count]]));
            Assert.Equal(node.Line($"ACL GETUSER fresh{count}"), node.Line("ACL GETUSER shown"));
        }
    }
}

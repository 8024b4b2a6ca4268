using AkkaKv.Backup.Copying;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Access;

/// <summary>The setting acl-categories.</summary>
public sealed class RedisAclCategoryTests
{
    [Theory]
    [InlineData("+@read +@write -@dangerous", "FT.CREATE i SCHEMA t TEXT", true, false)]
    [InlineData("+@write", "FT._CREATEIFNX i SCHEMA t TEXT", true, false)]
    [InlineData("+@write", "FT.ALTER i SCHEMA ADD g TAG", true, false)]
    [InlineData("+@slow", "FT.ALIASUPDATE a i", true, false)]
    [InlineData("+@read", "FT.INFO i", true, false)]
    [InlineData("+@write", "VREM k a", true, false)]
    [InlineData("+@all -@admin", "FT._LIST", true, false)]
    [InlineData("+@all -@write", "FT.CREATE i SCHEMA t TEXT", false, true)]
    [InlineData("+@all -@write", "FT.DROPINDEX i", false, false)]
    [InlineData("+@read", "FT.CURSOR READ i 1", true, true)]
    [InlineData("+@search", "FT.CREATE i SCHEMA t TEXT", true, true)]
    public void The_setting_decides_what_rules_allow_also_after_they_were_saved(string rules, string request, bool byDefault, bool asRedis)
    {
        foreach ((bool ofRedis, bool expected) in new[] { (false, byDefault), (true, asRedis) })
        {
            using TestNode first = Start(ofRedis, $"user app on nopass ~* {rules}");
            using TestNode restarted = Start(ofRedis, first.Engine.Definitions.GetUserLines());
            Assert.All([first, restarted], node => Assert.Equal(expected, node.Line($"ACL DRYRUN app {request}") == "OK"));
        }
    }

    [Theory]
    [InlineData("ACL CAT write", "ft.create")]
    [InlineData("COMMAND LIST FILTERBY ACLCAT write", "ft.create")]
    [InlineData("COMMAND INFO ft.create", "@write")]
    public void The_categories_in_force_are_shown(string request, string onlyByDefault)
    {
        using TestNode usual = Start(ofRedis: false), asRedis = Start(ofRedis: true);
        Assert.Contains(onlyByDefault, usual.Line(request));
        Assert.DoesNotContain(onlyByDefault, asRedis.Line(request));
    }

    [Theory]
    [InlineData(false, "^The user app gains .*FT.CREATE.*acl-categories redis")]
    [InlineData(true, "^The user reader may run .*FT.CREATE")]
    public void A_copy_warns_of_the_users_who_gain_rights(bool targetHasRedisCategories, string warning)
    {
        string[] users = ["user default on +@write", "user admin on +@all", "user app on +@hash (~a* +@write)", "user reader on +@all -@write"];
        var target = new TargetClusterState(0, 1, 1, null, [], ["default"]) { HasRedisAclCategories = targetHasRedisCategories };
        Assert.Matches(warning, Assert.Single(AclUserCopier.DescribeGains(users, target)));
    }

    private static TestNode Start(bool ofRedis, string users = "")
    {
        var settings = new ServerSettings { UserLines = users };
        settings.Set(Setting.HasRedisAclCategories, ofRedis);
        return new TestNode(settings);
    }
}

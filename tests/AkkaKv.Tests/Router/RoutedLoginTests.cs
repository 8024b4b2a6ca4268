using System.Text;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests that a router's client never ends up with the permissions of another ACL user.</summary>
public sealed class RoutedLoginTests() : RouterTestBase(shards: 3)
{
    private const string AddReader = "ACL SETUSER reader on >pw ~* &* +@all -@write";

    [Theory]
    [InlineData(true, "AUTH reader pw")]
    [InlineData(false, "AUTH reader pw")]
    [InlineData(false, "HELLO 2 AUTH reader pw|HELLO 3")]
    [InlineData(false, "AUTH reader pw|AUTH default|AUTH reader wrong")]
    public void The_last_accepted_login_applies_at_every_shard_and_master(bool isTrusted, string login)
    {
        World = new RouterSimulation(shards: 3, isTrusted);
        World.Configure(AddReader);
        Client.Ask($"EVAL 'return 1' 1 c|{login}");
        World.Fail(2);

        Assert.Equal("-NOPERM|-NOPERM|-NOPERM", Client.Ask("SET a 1|SET b 1|SET c 1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nothing_is_sent_to_a_master_that_refuses_the_login(bool isTrusted)
    {
        World = new RouterSimulation(shards: 3, isTrusted);
        World.Master.Ask(AddReader);
        Client.Send("AUTH reader pw|SET a 1");
        World.Pass(300);

        Assert.Equal(("nil", true), (World[2].Ask("GET a"), Client.IsClosed));
    }

    [Fact]
    public void A_large_request_that_waits_for_the_login_stays_whole()
    {
        var (first, second) = (new string('1', 100), new string('2', 20_000));
        var request = Encoding.ASCII.GetBytes($"*5\r\n$4\r\nMSET\r\n$4\r\n{{b}}1\r\n$100\r\n{first}\r\n$4\r\n{{b}}2\r\n$20000\r\n{second}\r\n");
        World.Master.IsFrozen = true;
        Client.Socket.Write(request.AsSpan(0, 50));
        World.Settle();
        Client.Socket.Write(request.AsSpan(50));
        World.Settle();
        World.Master.IsFrozen = false;

        Assert.Equal("OK", Client.ReadAfter(100));
        Assert.Equal("100|20000", Client.Ask("STRLEN {b}1|STRLEN {b}2"));
    }

    [Fact]
    public void Nothing_is_sent_on_an_open_connection_until_it_has_accepted_a_new_login()
    {
        World.Master.Ask(AddReader);
        Client.Send("WATCH a|UNWATCH|AUTH reader pw|SET a 1");
        World.Pass(300);

        Assert.Equal(("nil", true), (World[2].Ask("GET a"), Client.IsClosed));
    }

    [Fact]
    public void A_login_at_a_master_of_an_earlier_release_also_applies_at_the_others()
    {
        World.Configure(AddReader);
        World.Replace(isTrusted: false);

        Assert.Equal("OK|OK|-NOPERM", Client.Ask("SET a 1|AUTH reader pw|SET a 2"));
    }

    [Fact]
    public void A_late_answer_about_the_former_user_does_not_undo_a_login()
    {
        World.Configure(AddReader);
        World.Replace(isTrusted: false);
        World[2].Before("CLIENT ROUTED WHOAMI", () => World[2].HoldsReplies = true);
        Client.Send("CLIENT ID|AUTH reader pw");
        World.Pass(1_000);
        World[2].HoldsReplies = false;
        World.Settle();

        Assert.EndsWith("|OK|-NOPERM", Client.Ask("SET a 1"), StringComparison.Ordinal);
        Assert.Equal("-NOPERM", Client.Ask("SET a 1"));
    }

    [Fact]
    public void A_client_without_a_login_gets_nothing()
    {
        World.Configure("CONFIG SET requirepass pw");
        Assert.Equal("OK|OK|1", World.Connect().Ask("AUTH pw|SET a 1|GET a"));

        Assert.Equal("-NOAUTH|-NOAUTH|OK|1|RESET|-NOAUTH", Client.Ask("GET a|MGET a b|AUTH pw|GET a|RESET|GET a"));
    }

    [Fact]
    public void A_password_change_does_not_log_clients_out()
    {
        World.Configure(AddReader);
        Client.Ask("AUTH reader pw");
        World.Configure("ACL SETUSER reader resetpass >other");
        World.Fail();

        Assert.Equal("[nil nil]|reader", Client.Ask("MGET a b|ACL WHOAMI"));
    }

    [Fact]
    public void The_clients_of_a_removed_user_are_disconnected()
    {
        World.Configure(AddReader);
        Client.Ask("AUTH reader pw|GET a");

        World.Connect().Ask("ACL DELUSER reader|" + AddReader);
        World.Pass(300);

        Assert.True(Client.IsClosed);
    }

    [Theory]
    [InlineData("EVAL 'return 1' 1 a")]
    [InlineData("SUBSCRIBE news|EVAL 'return 1' 1 a|UNSUBSCRIBE")]
    [InlineData("SUBSCRIBE news|SCRIPT LOAD 'return 1'|UNSUBSCRIBE")]
    [InlineData("MULTI|SCRIPT LOAD 'return 1'|DISCARD")]
    [InlineData("EVAL 'return 1' 2 a b")]
    public void A_user_limited_to_EVALSHA_cannot_load_a_script(string attempt)
    {
        World.Configure("ACL SETUSER caller on >pw ~* &* +@all -eval -script");
        Client.Ask($"AUTH caller pw|{attempt}");

        Assert.Equal("-NOSCRIPT", Client.Ask("EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 1 a"));
    }
}

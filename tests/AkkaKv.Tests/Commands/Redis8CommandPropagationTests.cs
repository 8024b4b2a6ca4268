using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>
/// Commands on strings and hashes that Redis 7.0 does not have: what a master propagates, and what a replica accepts. The clock is fixed at 1700000000000.
/// </summary>
public sealed class Redis8CommandPropagationTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("HSETEX n FNX NX FIELDS 2 a 1 b 2", "HSET n a 1 b 2")]
    [InlineData("HSETEX h FIELDS 1 a 5 EX 1", "MULTI;HSET h a 5;HPEXPIREAT h 1700000001000 FIELDS 1 a;EXEC")]
    [InlineData("HSETEX h KEEPTTL FIELDS 2 a 5 b 6", "MULTI;HSET h a 5 b 6;HPEXPIREAT h 1700000000010 FIELDS 1 b;EXEC")]
    [InlineData("HSETEX h PXAT 1 FIELDS 2 a 5 c 6", "HDEL h a c")]
    [InlineData("HSETEX h FXX FIELDS 2 a 5 c 6", "")]
    [InlineData("HSETEX n XX FIELDS 1 a 5", "")]
    [InlineData("HGETEX h PX 7 FIELDS 2 a c", "HPEXPIREAT h 1700000000007 FIELDS 1 a")]
    [InlineData("HGETEX h PERSIST FIELDS 2 a b", "MULTI;HPEXPIREAT h 35184372088832 FIELDS 1 b;HPERSIST h FIELDS 1 b;EXEC")]
    [InlineData("HGETEX h EX 0 FIELDS 2 a c", "HDEL h a")]
    [InlineData("HGETEX h FIELDS 1 a", "")]
    [InlineData("HGETDEL h FIELDS 3 a c b", "HDEL h a b")]
    [InlineData("HPEXPIRE h 20 FIELDS 2 a b NX", "HPEXPIREAT h 1700000000020 FIELDS 1 a")]
    [InlineData("HPEXPIRE h 5 XX LT FIELDS 2 a b", "HPEXPIREAT h 1700000000005 XX FIELDS 1 b")]
    [InlineData("SET s GET IFEQ 1 GET", "SET s GET")]
    [InlineData("SET s 2 IFDEQ 65CD25028F98F158 KEEPTTL", "SET s 2 KEEPTTL")]
    [InlineData("SET n 2 IFNE 1 PX 5", "SET n 2 PXAT 1700000000005")]
    [InlineData("SET s 2 IFNE 1", "")]
    [InlineData("DELEX h", "DEL h")]
    [InlineData("DELEX s IFEQ 1", "DEL s")]
    [InlineData("DELIFEQ s 1", "DEL s")]
    [InlineData("MSETEX 2 s 1 n 2 PX 5", "MULTI;SET s 1 PXAT 1700000000005;SET n 2 PXAT 1700000000005;EXEC")]
    [InlineData("MSETEX 1 s 2 XX KEEPTTL", "SET s 2 KEEPTTL")]
    [InlineData("INCREX s BYINT 9 UBOUND 5 SATURATE", "SET s 5 KEEPTTL")]
    [InlineData("INCREX s BYFLOAT 0.5 PX 5", "SET s 1.5 PXAT 1700000000005")]
    [InlineData("INCREX s UBOUND 1 PX 5", "")]
    [InlineData("INCREX s PXAT 1", "DEL s")]
    public void A_master_propagates_the_effect_in_forms_that_older_servers_know(string request, string expected)
    {
        Prepare();
        Assert.DoesNotContain("(error)", _node.Line(request), StringComparison.Ordinal);
        Assert.Equal(expected, string.Join(';', _node.Propagated));
    }

    [Fact]
    public void A_field_that_has_expired_does_not_hand_its_expiry_to_a_new_value()
    {
        Prepare();
        _node.NowMs += 11;
        _node.Line("HSETEX h FNX KEEPTTL FIELDS 1 b 5");
        Assert.Equal(["MULTI", "HDEL h b", "HSET h b 5", "EXEC"], _node.Propagated);
        Assert.Equal("[(integer) -1]", _node.Line("HTTL h FIELDS 1 b"));
    }

    /// <summary>
    /// The test cases are commands in the form in which Redis 8.8 or Valkey 9.1 propagates them. According to the replica's clock, hash field b has already
    /// expired.
    /// </summary>
    [Theory]
    [InlineData("HSETEX h KEEPTTL FIELDS 1 a 12.5", "HGET h a", "\"12.5\"")]
    [InlineData("HSETEX h KEEPTTL FIELDS 1 b 3;HPERSIST h FIELDS 1 b", "HGET h b", "\"3\"")]
    [InlineData("HSETEX h fxx PXAT 5 FIELDS 1 b 3;HPERSIST h FIELDS 1 b", "HGET h b", "\"3\"")]
    [InlineData("hsetex h ex 100 PXAT 1800000000000 fields 1 a 3", "HPEXPIRETIME h FIELDS 1 a", "[(integer) 1800000000000]")]
    [InlineData("hsetex h keepttl keepttl fields 1 a 3", "HGET h a", "\"3\"")]
    [InlineData("hsetex h pxat 9223372036854775807 fields 1 a 3", "HGET h a", "\"3\"")]
    [InlineData("HPEXPIREAT h 1800000000000 fields 1 a nx", "HPEXPIRETIME h FIELDS 1 a", "[(integer) 1800000000000]")]
    [InlineData("HPEXPIREAT h 1800000000000 xx gt fields 1 b", "HGET h b", "\"2\"")]
    [InlineData("hgetdel h any 1 a", "HGET h a", "(nil)")]
    [InlineData("set s 2 ifeq 1 pxat 5;persist s", "GET s", "\"2\"")]
    [InlineData("msetex 1 s 2 ex 10 PXAT 1800000000000", "PEXPIRETIME s", "(integer) 1800000000000")]
    public void A_replica_accepts_what_newer_masters_propagate(string requests, string question, string expected)
    {
        Prepare();
        _node.Settings.RedisVersion = RedisVersion.Redis88;
        _node.Replication.IsReplica = true;
        _node.NowMs += 11;
        TestClient master = _node.Connect();
        master.Session.Kind = SessionKind.Master;
        foreach (string request in requests.Split(';'))
        {
            master.DoMany(request.Split(' '));
        }

        Assert.Equal(expected, _node.Line(question));
    }

    [Theory]
    [InlineData(RedisVersion.Redis70, "SET s 2 PXAT 1")]
    [InlineData(RedisVersion.Redis88, "DEL s")]
    public void Only_Redis_7_stores_a_string_whose_expiry_is_in_the_past(RedisVersion version, string expected)
    {
        Prepare();
        _node.Settings.RedisVersion = version;
        Assert.Equal("OK", _node.Line("SET s 2 PXAT 1"));
        Assert.Equal([expected], _node.Propagated);
    }

    [Fact]
    public void A_wrong_digest_with_GET_has_one_reply()
    {
        Prepare();
        Assert.Equal("(error) ERR must be exactly 16 hexadecimal characters", _node.Line("SET s 2 IFDEQ x GET"));
    }

    [Fact]
    public void MSETEX_checks_key_permissions_for_each_key_but_not_for_values()
    {
        _node.Line("ACL SETUSER writer on nopass +@all %W~a*");
        _node.Line("AUTH writer any");
        Assert.Equal("(integer) 1", _node.Line("MSETEX 2 a1 b a2 b EX 10"));
        Assert.StartsWith("(error) NOPERM", _node.Line("MSETEX 2 a1 a b a"), StringComparison.Ordinal);
        Assert.StartsWith("(error) NOPERM", _node.Line("HGETDEL a3 FIELDS 1 f"), StringComparison.Ordinal);
    }

    [Fact]
    public void Fields_that_expire_are_named_in_their_events()
    {
        Prepare();
        _node.Line("CONFIG SET notify-keyspace-events hS");
        TestClient listener = _node.Connect();
        listener.Line("SUBSCRIBE __subkeyspace@0__:h");
        _node.NowMs += 11;
        _node.Line("HLEN h");
        Assert.Equal("hexpired|1:b", Assert.Single(listener.Received())[2].Text);
    }

    [Theory]
    [InlineData("g$lshzxetdKEn", "AKEn", "g$lshzxetdnKE")]
    [InlineData("VITScomnEKah", "haKEmnocSTIV", "hanocKEmSTIV")]
    [InlineData("KAo", "AKo", "AoK")]
    public void Keyspace_event_flags_are_shown_in_the_order_of_the_selected_Redis_version(string letters, string asRedis7, string asRedis8)
    {
        _node.Line("CONFIG SET notify-keyspace-events " + letters);
        Assert.Equal(asRedis7, Setting.NotifyKeyspaceEvents.Show(_node.Settings));
        _node.Settings.RedisVersion = RedisVersion.Redis88;
        Assert.Equal(asRedis8, Setting.NotifyKeyspaceEvents.Show(_node.Settings));
    }

    private void Prepare()
    {
        _node.Line("SET s 1");
        _node.Line("HSET h a 1 b 2");
        _node.Line("HPEXPIRE h 10 FIELDS 1 b");
        _ = _node.Propagated;
    }
}

using System.Text;
using AkkaKv.Search.Text;

namespace AkkaKv.Tests.Search.Language;

public sealed class DoubleMetaphoneTests
{
    /// <summary>The codes are those of PostgreSQL 15's <c>dmetaphone</c>. An underscore stands for a space.</summary>
    [Theory]
    [InlineData("gnome=NM knight=NT pneumonia=NMN wrap=RP psalm=SLM xavier=SF abbey=AP yes=AS 2015= edge=AJ edgar=ATKR width=AT coffee=KF ahead=AHT ohm=AM")]
    [InlineData("dumb=TM plumber=PLMR hammer=HMR phone=FN campbell=KMPL iraqqi=ARK bacher=PKR machine=MXN achtung=AKTN caesar=SSR chianti=KNT michael=MKL")]
    [InlineData("character=KRKT chorus=KRS chore=XR chemistry=KMST orchid=ARKT architect=ARKT yacht=AKT chrome=KRM loch=LK much=MK mchugh=MK church=XRX")]
    [InlineData("czerny=SRN wicz=ATS focaccia=FKX mcclellan=MKLL mccein=MKSN accident=AKST succeed=SKST bacci=PX bacchus=PKS back=PK acquire=AKR city=ST")]
    [InlineData("mac_gregor=MKRK van_chy=FNK ghost=KST ghislane=JLN burgher=PRKR hugh=H bough=P broughton=PRTN laugh=LF tough=TF night=NT aghast=AKST")]
    [InlineData("agnes=AKNS sign=SN cagney=KKN wagner=AKNR tagliaro=TKLR gem=JM get=KT gibbon=KPN danger=TNJR tiger=TJR biology=PLJ gym=KM biaggi=PJ egg=AK")]
    [InlineData("jose=HS joseph=JSF san_jacinto=SNHS bajador=PJTR raj=RJ hajji=HJ fjord=FJRT rijks=RKS kajmak=KMK rogier=RJ meier=MR breaux=PR box=PKS")]
    [InlineData("exceed=AKST zhao=J pizza=PS island=ALNT sugar=XKR ship=XP mosheim=MSM mansion=MNSN smith=SM0 szabo=SP school=SKL schenker=XNKR schmidt=XMT")]
    [InlineData("science=SNS scan=SKN artois=ART kiss=KS nation=NXN martial=MRXL match=MX thomas=TMS thumb=0M matthew=M0 butter=PTR savvy=SF award=ART")]
    [InlineData("white=AT wasserman=ASRM filipowicz=FLPT witz=ATS schwitz=XTS")]
    public void Words_get_the_codes_of_another_implementation(string cases)
    {
        var words = cases.Split(' ').Select(pair => pair.Split('=')[0]);
        Assert.Equal(cases, string.Join(' ', words.Select(word => $"{word}={Encode(word.Replace('_', ' '))}")));
    }

    [Fact]
    public void Any_bytes_get_a_short_code_without_allocation()
    {
        var (random, word, buffer) = (new Random(1), new byte[12], new byte[DoubleMetaphone.CodeLengthMax]);
        long allocated = 0;
        for (int round = 0; round < 40_000; round++)
        {
            random.GetItems("abcdefghijklmnopqrstuvwxyzccgghhss \0é1"u8, word);
            long before = GC.GetAllocatedBytesForCurrentThread();
            ReadOnlySpan<byte> code = DoubleMetaphone.Encode(word.AsSpan(0, round % word.Length), buffer);

            // The first half loads the strings of the rules.
            allocated += round < 20_000 ? 0 : GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.False(code.ContainsAnyExcept("AFHJKLMNPRSTX0"u8));
        }

        Assert.InRange(allocated, 0, 20_000);
    }

    private static string Encode(string word) =>
        Encoding.ASCII.GetString(DoubleMetaphone.Encode(Encoding.UTF8.GetBytes(word), new byte[DoubleMetaphone.CodeLengthMax]));
}
